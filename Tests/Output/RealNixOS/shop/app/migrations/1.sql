create table if not exists orders (number serial primary key, item text);
